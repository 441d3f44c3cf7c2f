/** Texts of the switch for team and environment. */

export const scopeEn = {
  'scope.title': 'Team and environment',
  'scope.team': 'Team',
  'scope.environment': 'Environment',
  'scope.group': 'Group',
  'scope.all.team': 'All teams',
  'scope.all.environment': 'All environments',
  'scope.idle': 'This does not filter the open page.',
  'scope.filter': 'Find a name, or enter a new environment',
  'scope.more': 'There are more. Enter a part of the name.',
  'scope.new': 'Start the environment {name}',
  'scope.close': 'Close',
  'scope.explanation':
    'An environment is a namespace in Nacos. It filters Configuration and Services. A team also filters most ' +
    'other pages.',
};

export const scopeZh: Record<keyof typeof scopeEn, string> = {
  'scope.title': '团队与环境',
  'scope.team': '团队',
  'scope.environment': '环境',
  'scope.group': '分组',
  'scope.all.team': '全部团队',
  'scope.all.environment': '全部环境',
  'scope.idle': '此项不过滤当前页面。',
  'scope.filter': '查找名称，或输入新的环境',
  'scope.more': '还有更多，请输入名称的一部分。',
  'scope.new': '新建环境 {name}',
  'scope.close': '关闭',
  'scope.explanation': '环境即 Nacos 的命名空间，用于过滤配置和服务。团队还会过滤其他大多数页面。',
};
