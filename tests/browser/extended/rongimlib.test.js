/** Pages for RongIMLib 2.0.6 with long polling, and several pages of one user. */

import '../rongimlib.test.js?extended';
