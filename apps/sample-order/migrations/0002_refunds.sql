CREATE TABLE IF NOT EXISTS "provider_refunds" (
	"request_id" text PRIMARY KEY NOT NULL,
	"order_id" text,
	CONSTRAINT "provider_refunds_order_id_unique" UNIQUE("order_id")
);
--> statement-breakpoint
ALTER TABLE "orders" ADD COLUMN IF NOT EXISTS "shipping" text;