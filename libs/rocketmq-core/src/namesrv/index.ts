export * from './public.js';
export { controllerMetrics } from '../controller/index.js';
export { namesrvSettings } from './config.js';
