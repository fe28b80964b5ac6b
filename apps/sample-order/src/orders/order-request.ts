import { z } from 'zod';

const name = z.string().max(100).regex(/\S/, 'must not be blank');

/** The body of `POST /orders`. */
export const orderRequest = z.strictObject({
  customer: name,
  sku: name,
  quantity: z.number().int().min(1).max(1000),
});

export type OrderRequest = z.infer<typeof orderRequest>;
