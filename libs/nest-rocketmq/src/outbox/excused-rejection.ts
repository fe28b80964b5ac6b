export { withExcusedRejection } from '../common/excused-rejection.js';
