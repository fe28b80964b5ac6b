export { readPlainAclFiles } from './declarations.js';
