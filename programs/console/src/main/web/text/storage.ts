/** Texts of the table about the space of each feature. */

export const storageEn = {
  'storage.title': 'Space by feature',
  'storage.feature': 'Feature',
  'storage.rows': 'Rows',
  'storage.stored': 'Current data',
  'storage.old': 'Old versions',
  'storage.quota': 'Quota',
  'storage.used': 'Used',
  'storage.fullIn': 'Full in',
  'storage.disk': 'At the present rate, the disk is full in {time}.',
  'storage.users': 'The largest users, over all features: {users}.',
  'storage.note': 'Old versions count against the quota only for etcd’s keys. A time appears only for lasting growth.',
  'storage.byPrefix': 'By prefix',
};

export const storageZh: Record<keyof typeof storageEn, string> = {
  'storage.title': '各功能占用的空间',
  'storage.feature': '功能',
  'storage.rows': '行数',
  'storage.stored': '当前数据',
  'storage.old': '历史版本',
  'storage.quota': '配额',
  'storage.used': '已用',
  'storage.fullIn': '距写满',
  'storage.disk': '按当前速度，磁盘将在 {time} 后写满。',
  'storage.users': '占用最多的用户（所有功能合计）：{users}。',
  'storage.note': '只有 etcd 键的历史版本计入配额。仅在持续增长时才显示预计时间。',
  'storage.byPrefix': '按前缀查看',
};
