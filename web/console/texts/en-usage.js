/** The English texts for the usage of an app. */

/** @type {Record<string, string>} */
export const enUsage = {
  'nav.usage': 'Usage',
  'action.usage.get': 'View usage',
  'usage.month': 'Month',
  'usage.day': 'Day',
  'usage.days': 'By day',
  'usage.messages': 'Messages',
  'usage.activeUsers': 'Active users',
  'usage.newUsers': 'New users',
  'usage.fileBytes': 'Uploads',
  'usage.callMinutes': 'Call minutes',
  'usage.hint':
    'Days are in UTC. The total counts each user once. Numbers of users above 1,500 are estimates, usually within 2%.',
  'usage.download': 'Download CSV',
  'usage.chart': 'Chart',
  'usage.chart.label': '{figure} by day. The highest value is {value}, on {day}. The table below has all values.',
  'usage.chart.empty': '{figure}: none in this month.',
};
