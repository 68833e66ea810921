/** The Chinese texts for the usage of an app. */

/** @type {Record<string, string>} */
export const zhUsage = {
  'nav.usage': '用量统计',
  'action.usage.get': '查看用量统计',
  'usage.month': '月份',
  'usage.day': '日期',
  'usage.days': '每日明细',
  'usage.messages': '消息数',
  'usage.activeUsers': '活跃用户',
  'usage.newUsers': '新增用户',
  'usage.fileBytes': '上传量',
  'usage.callMinutes': '通话分钟',
  'usage.hint':
    '按 UTC 日期统计，每天从北京时间 8:00 算起。合计中的用户数已去重；超过 1500 人时为估算值，误差通常在 2% 以内。',
  'usage.download': '下载 CSV',
  'usage.chart': '图表指标',
  'usage.chart.label': '每日{figure}。最高为{day}的 {value}，全部数据见下方表格。',
  'usage.chart.empty': '{figure}：该月暂无数据。',
};
