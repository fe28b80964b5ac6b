-- The entries replace the table "points", which stays because processes of the previous version write to it during a deployment.
CREATE TABLE IF NOT EXISTS "points_entries" (
	"order_id" text NOT NULL,
	"event" text NOT NULL,
	"customer" text NOT NULL,
	"amount" integer NOT NULL,
	CONSTRAINT "points_entries_order_id_event_pk" PRIMARY KEY("order_id","event")
);
--> statement-breakpoint
CREATE INDEX IF NOT EXISTS "points_entries_by_customer" ON "points_entries" USING btree ("customer");
--> statement-breakpoint
-- The broker may no longer have the messages of earlier payments and refunds.
INSERT INTO "points_entries"
SELECT "id", 'paid', "customer", "quantity" * 10 FROM "orders" WHERE "status" IN ('PAID', 'REFUNDED')
UNION ALL
SELECT "id", 'refunded', "customer", "quantity" * -10 FROM "orders" WHERE "status" = 'REFUNDED'
ON CONFLICT DO NOTHING;
