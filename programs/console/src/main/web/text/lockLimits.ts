/** Chinese for what the members say about each kind of lock. A kind that is not listed keeps its English text. */
export const LOCK_LIMITS_ZH: Readonly<Record<string, string>> = {
  etcd: '带租约的键，若名为“名称/租约”（租约为十六进制）、“名称/read/时间”或“名称/write/时间”，或名称中含有 lock、leader 等词，' +
    '即视为锁。只有一个键的锁，其等待者不会被保存。',
  zookeeper: '临时节点，若按 Curator、kazoo 或 ZooKeeper 自身的方式命名，或路径中含有 lock、leader 等词，即视为锁。' +
    '只有一个节点的锁，其等待者不会被保存。',
  consul: '列出被会话锁定的每个键。若这些键以其会话命名，且所在目录有带 Limit 的 .lock 键，则合计为一个信号量。' +
    '只保存信号量的等待者，其他客户端通过阻塞查询等待。',
  redis: '由 SET NX 或脚本创建的字符串键，以及脚本创建的会过期的计数哈希（如 Redisson），即视为锁。' +
    '只保存 Redisson 公平锁的等待者，其他客户端通过重试或订阅等待。',
  seata: '客户端会重试到该行空闲为止，等待者不会被保存。',
  kubernetes: '指明了持有者且按时续约的 Lease 即视为锁，节点的心跳除外。候选者通过轮询等待，不会被保存。',
};
