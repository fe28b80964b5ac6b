export { readPlainAclFiles } from './plain-acl-files.js';
