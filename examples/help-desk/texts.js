export const TEXTS = {
  en: {
    site: 'Summit Outdoor',
    support: 'Summit Support',
    headline: 'Help centre',
    lead: 'Answers about your order and your gear.',
    hint: 'Still have a question? Ask us in the chat. You need no account.',
    agent: '(agent)',
    tickets: 'Tickets',
    aboutTickets: 'Take or close a ticket in the menu of its chat.',
    ticket: 'Ticket',
    greeting: 'Hello! How can we help?',
    aboutAssistant: 'I am an automated assistant. If my answer does not help, you can talk to a person.',
    offerAgent: 'Do you need more help?',
    askForAgent: 'Talk to a person',
    handedOver: 'An agent will answer you here soon.',
    taken: '{name} has taken this ticket.',
    closed: 'This ticket is closed. Write again to reopen it.',
    take: 'Take this ticket',
    close: 'Close this ticket',
    savedReply: 'Ask for the order number',
    askForOrder: 'Could you tell me the number of your order?',
    transcript: 'A speech service would write the words of this recording here.',
    notWaiting: 'This ticket is not waiting for an agent.',
    notYours: 'Only the agent who has taken this ticket can close it.',
    // Replaces texts of the agents' chat.
    wording: {
      'list.title': 'Queue',
      'list.empty.title': 'No visitor is waiting',
      'thread.none.select': 'Select a ticket.',
      'group.former': 'This ticket is closed, or another agent has it.',
    },
    articles: {
      shipping: {
        title: 'Shipping',
        text: `Orders arrive within three working days. Shipping is free.
          When your parcel leaves our warehouse, you get a mail with a link to track it.
          If you are not at home, the parcel waits at the nearest pickup point for seven days.`,
      },
      returns: {
        title: 'Returns',
        text: `You can return any item within 30 days, and get your money back.
          Use the prepaid label in your parcel. The refund takes up to five working days.`,
      },
      payment: {
        title: 'Payment',
        text: `We accept cards and bank transfers.
          We charge your card when the order is shipped, and send the invoice by mail.`,
      },
      repairs: {
        title: 'Repairs',
        text: `We repair tents, backpacks and jackets free of charge for two years.
          A repair takes about ten days. Please clean the item before you send it.`,
      },
    },
  },
  zh: {
    site: '山顶户外',
    support: '山顶户外客服',
    headline: '帮助中心',
    lead: '订单和装备的常见问题。',
    hint: '还有疑问？欢迎在线咨询，无需注册。',
    agent: '（客服）',
    tickets: '工单',
    aboutTickets: '在会话菜单中接入或结束工单。',
    ticket: '工单',
    greeting: '你好！有什么可以帮你？',
    aboutAssistant: '我是智能助手。如果我的回答没有帮到你，可以转人工客服。',
    offerAgent: '还需要其他帮助吗？',
    askForAgent: '转人工客服',
    handedOver: '正在为你转接人工客服，请稍候。',
    taken: '客服 {name} 已接入。',
    closed: '本次服务已结束。如有其他问题，请直接留言。',
    take: '接入工单',
    close: '结束工单',
    savedReply: '询问订单号',
    askForOrder: '请问你的订单号是多少？',
    transcript: '接入语音识别服务后，这里会显示语音的内容。',
    notWaiting: '该工单不在排队中。',
    notYours: '只有接入该工单的客服才能结束它。',
    wording: {
      'list.title': '工单队列',
      'list.empty.title': '暂无工单',
      'thread.none.select': '请选择一个工单。',
      'group.former': '该工单已结束，或已由其他客服接入。',
    },
    articles: {
      shipping: {
        title: '配送',
        text: `订单三个工作日内送达，全场包邮。
          发货后，你会收到一封带物流查询链接的邮件。
          如果家中无人，包裹会在最近的自提点保留七天。`,
      },
      returns: {
        title: '退货',
        text: `所有商品 30 天内可退货，全额退款。
          请使用包裹内的免邮退货单。退款将在五个工作日内到账。`,
      },
      payment: {
        title: '支付',
        text: `支持银行卡和转账。
          发货时扣款，发票通过邮件发送。`,
      },
      repairs: {
        title: '维修',
        text: `帐篷、背包和外套两年内免费维修。
          维修大约需要十天，寄出前请先清洁。`,
      },
    },
  },
};
