import { startOrderService } from './order-service.js';
import { ordersSuite } from './orders.suite.js';

describe('the order service', () => {
  ordersSuite(startOrderService);
});
