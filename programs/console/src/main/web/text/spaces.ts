/** Texts of the key spaces on the page Keys. */

export const spacesEn = {
  'spaces.label': 'Key spaces',
  'spaces.empty': 'empty',
  'spaces.elsewhere': '{space} has no keys. Each protocol has its own key space, and these have keys:',
  'space.etcd': 'etcd',
  'space.znodes': 'ZooKeeper',
  'space.consul': 'Consul',
  'keys.noMatch': 'No key has this prefix.',
  'znodes.empty': 'No nodes of clients.',
  'consul.top': 'All keys',
  'consul.key': 'Key',
  'consul.choose': 'Select a key.',
  'consul.flags': 'Flags',
  'consul.wrongFlags': 'The flags must be a whole number from 0 to 18446744073709551615.',
  'consul.locked': 'locked',
  'consul.holder': 'Locked by the session',
  'consul.node': 'on the node {node}',
  'consul.delete': 'The key {key} is deleted, unless it has changed. This cannot be undone.',
  'consul.deleteLocked':
    'A session holds the lock of {key}. If the key is deleted, another session can acquire the lock at once.',
};

export const spacesZh: Record<keyof typeof spacesEn, string> = {
  'spaces.label': '键空间',
  'spaces.empty': '空',
  'spaces.elsewhere': '{space} 中没有键。每种协议都有自己的键空间，以下空间中有键：',
  'space.etcd': 'etcd',
  'space.znodes': 'ZooKeeper',
  'space.consul': 'Consul',
  'keys.noMatch': '没有带此前缀的键。',
  'znodes.empty': '没有客户端创建的节点。',
  'consul.top': '所有键',
  'consul.key': '键',
  'consul.choose': '请选择一个键。',
  'consul.flags': '标志（Flags）',
  'consul.wrongFlags': '标志必须是 0 到 18446744073709551615 之间的整数。',
  'consul.locked': '已加锁',
  'consul.holder': '持有锁的会话：',
  'consul.node': '位于节点 {node}',
  'consul.delete': '如果键 {key} 未被修改，则将其删除。此操作无法撤销。',
  'consul.deleteLocked': '有会话持有 {key} 的锁。删除该键后，其他会话可以立即获得该锁。',
};
