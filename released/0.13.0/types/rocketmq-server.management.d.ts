export { Management, ManagementOptions, openManagement } from './declarations.js';
