INSERT INTO Namespace (AppId, NamespaceName) VALUES ('shop', 'application');
INSERT INTO Item (NamespaceId, `Key`, Value) VALUES (1, 'shop.timeout', '100');
INSERT INTO `Release` (AppId, NamespaceName, Configurations) VALUES ('shop', 'application', '{"shop.timeout":"100"}');
