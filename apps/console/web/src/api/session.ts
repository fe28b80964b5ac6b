import { createContext, use } from 'react';
import type { SessionInfo } from './contract.js';

export const SessionContext = createContext<SessionInfo>({ loginRequired: false, readOnly: true, nameServers: [] });

export const useSession = () => use(SessionContext);
