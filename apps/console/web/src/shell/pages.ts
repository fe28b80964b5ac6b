import {
  ClockCircleOutlined,
  DashboardOutlined,
  DatabaseOutlined,
  MailOutlined,
  SafetyOutlined,
  SettingOutlined,
  TeamOutlined,
  WarningOutlined,
} from '@ant-design/icons';
import { lazy } from 'react';
import OverviewPage from '../pages/overview/overview-page.js';

/** In the order of the navigation. Only the overview is part of the first download. */
export const pages = [
  { name: 'overview', Icon: DashboardOutlined, View: OverviewPage },
  { name: 'topics', Icon: DatabaseOutlined, View: lazy(() => import('../pages/topics/topics-page.js')) },
  { name: 'groups', Icon: TeamOutlined, View: lazy(() => import('../pages/groups/groups-page.js')) },
  { name: 'messages', Icon: MailOutlined, View: lazy(() => import('../pages/messages/messages-page.js')) },
  { name: 'dead-letters', Icon: WarningOutlined, View: lazy(() => import('../pages/dead-letters/dead-letters-page.js')) },
  { name: 'waiting', Icon: ClockCircleOutlined, View: lazy(() => import('../pages/waiting/waiting-page.js')) },
  { name: 'settings', Icon: SettingOutlined, View: lazy(() => import('../pages/settings/settings-page.js')) },
  { name: 'users', Icon: SafetyOutlined, View: lazy(() => import('../pages/users/users-page.js')) },
] as const;
