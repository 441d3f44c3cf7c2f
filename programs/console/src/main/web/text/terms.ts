import { language } from './index';

/** Chinese for the English terms that members send. A term that is not listed stays as it is. */
const TERMS: ReadonlyMap<string, string> = new Map(Object.entries({
  // The columns of Kubernetes' tables.
  Name: '名称', Ready: '就绪', 'Up-to-date': '已更新', Available: '可用', Age: '存在时间', Containers: '容器',
  Images: '镜像', Selector: '选择器', Status: '状态', Restarts: '重启次数', Node: '节点', Data: '数据', Type: '类型',
  Desired: '期望', Current: '当前', Roles: '角色', Version: '版本', 'Last Seen': '最近发生', Reason: '原因',
  Object: '对象', Message: '消息', Count: '次数', Endpoints: '端点', Ports: '端口', 'Port(s)': '端口', Holder: '持有者',
  'Created At': '创建时间',
  // What a lock is in its protocol.
  mutex: '互斥锁', 'mutex or election': '互斥锁或选举', 'read-write lock': '读写锁', semaphore: '信号量', election: '选举',
  // The steps of a stack's run.
  create: '创建', update: '更新', delete: '删除', read: '读取',
  // The roles and refusals in the Lab.
  FOLLOWER: '跟随者', PRE_CANDIDATE: '预候选者', CANDIDATE: '候选者', LEADER: '领导者', NOT_LEADER: '不是领导者',
  NO_LEADER: '没有领导者', TRANSFERRING: '正在移交领导权', OVERLOADED: '过载', CHANGE_PENDING: '另一个成员变更尚未完成',
  BAD_CONFIGURATION: '成员配置无效',
}));

const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^the member (\S+) started$/, '成员 $1 启动'],
  [/^the member (\S+) was removed$/, '成员 $1 被移除'],
  [/^the member (\S+) dropped older records to save memory$/, '成员 $1 为节省内存丢弃了更早的记录'],
];

export function term(english: string): string {
  return (language.value === 'zh' && TERMS.get(english)) || english;
}

/** Translates an event of the Lab's simulation. */
export function labNote(english: string): string {
  if (language.value !== 'zh') return english;
  return english
    .replace(/^(\w+) in term (\d+)$/, (_, role: string, number: string) => `在任期 ${number} 成为${term(role)}`)
    .replace(/^refused: (\w+)$/, (_, reason: string) => `已拒绝：${term(reason)}`);
}

/** Translates the reason why a view of use reaches no further back. */
export function coverageReason(english: string): string {
  if (language.value !== 'zh') return english;
  return REASONS.reduce((text, [pattern, chinese]) => text.replace(pattern, chinese), english);
}
