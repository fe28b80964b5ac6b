export { Management, ManagementOptions, controllerReadiness, openManagement } from './declarations.js';
