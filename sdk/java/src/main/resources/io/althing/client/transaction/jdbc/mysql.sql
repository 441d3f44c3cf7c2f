CREATE TABLE IF NOT EXISTS althing_barriers (
    transaction_id VARCHAR(128) NOT NULL,
    branch         VARCHAR(128) NOT NULL,
    direction      VARCHAR(8)   NOT NULL,
    outcome        VARCHAR(8)   NOT NULL,
    result         MEDIUMBLOB,
    created        TIMESTAMP    NOT NULL DEFAULT CURRENT_TIMESTAMP,
    PRIMARY KEY (transaction_id, branch, direction),
    INDEX althing_barriers_created (created)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

CREATE TABLE IF NOT EXISTS althing_outbox (
    position       BIGINT        NOT NULL AUTO_INCREMENT PRIMARY KEY,
    id             VARCHAR(128)  NOT NULL UNIQUE,
    target         VARCHAR(1024) NOT NULL,
    action         VARCHAR(128)  NOT NULL,
    timeout_millis INT           NOT NULL,
    order_key      VARCHAR(128)  NOT NULL,
    body           MEDIUMBLOB    NOT NULL,
    failure        VARCHAR(1024),
    created        TIMESTAMP     NOT NULL DEFAULT CURRENT_TIMESTAMP,
    INDEX althing_outbox_order (order_key, position)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
