ALTER TABLE "orders" ADD COLUMN IF NOT EXISTS "claimed_by" text;
