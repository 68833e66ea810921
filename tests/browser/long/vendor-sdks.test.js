/** The same tests with the older versions of RongCloud's web SDKs. */

import '../vendor-sdks.test.js?older';
