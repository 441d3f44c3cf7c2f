CREATE TABLE IF NOT EXISTS althing_barriers (
    transaction_id VARCHAR(128) NOT NULL,
    branch         VARCHAR(128) NOT NULL,
    direction      VARCHAR(8)   NOT NULL,
    outcome        VARCHAR(8)   NOT NULL,
    result         VARBINARY(65536),
    created        TIMESTAMP    DEFAULT CURRENT_TIMESTAMP NOT NULL,
    PRIMARY KEY (transaction_id, branch, direction)
);
CREATE INDEX IF NOT EXISTS althing_barriers_created ON althing_barriers (created);

CREATE TABLE IF NOT EXISTS althing_outbox (
    position       BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    id             VARCHAR(128)     NOT NULL UNIQUE,
    target         VARCHAR(1024)    NOT NULL,
    action         VARCHAR(128)     NOT NULL,
    timeout_millis INT              NOT NULL,
    order_key      VARCHAR(128)     NOT NULL,
    body           VARBINARY(65536) NOT NULL,
    failure        VARCHAR(1024),
    created        TIMESTAMP        DEFAULT CURRENT_TIMESTAMP NOT NULL
);
CREATE INDEX IF NOT EXISTS althing_outbox_order ON althing_outbox (order_key, position);
