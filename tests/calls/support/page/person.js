/** A site's own interface for calls, without buttons. Tests use it through the global `person`. */

import { Senses } from './senses.js';
import { receivedPackets, seen, selectedPaths } from './spies.js';

const SMALL_PICTURE = { width: 160, height: 120, frameRate: 5 };
/** All people of a browser make the same sound, which it would also cancel as an echo. */
const RAW_SOUND = { echoCancellation: false, noiseSuppression: false, autoGainControl: false };

/** A group call has many streams, so it listens to each less often. */
const GROUP_INTERVAL_MS = 200;

/** What arrives of each other user of a group call. @type {Map<string, Senses>} */
const sensesByUser = new Map();

window.person = {
  seen,
  selectedPaths,
  receivedPackets,
  /** The newest call, also after its end. */
  call: null,
  /** The newest record of a call that has arrived. */
  record: null,
  /** What arrives in a call for two. */
  senses: new Senses(() => (window.person?.call?.isGroup ? null : (window.person?.call?.remoteStream ?? null))),

  /** It begins to listen and look at the first call of this method. */
  sensesFor(user, intervalMs = GROUP_INTERVAL_MS) {
    const stream = () => this.call?.participants.find((other) => other.user === user)?.stream ?? null;
    return sensesByUser.getOrInsertComputed(user, () => new Senses(stream, intervalMs));
  },

  useLightDevices() {
    const { mediaDevices } = navigator;
    const open = mediaDevices.getUserMedia;
    mediaDevices.getUserMedia = ({ audio, video }) =>
      open({ audio: audio && RAW_SOUND, video: video && SMALL_PICTURE });
  },

  /** Sends sound of telephone quality in few packets, so that two cores can carry the 56 streams of eight people. */
  useNarrowSound() {
    const { prototype } = RTCPeerConnection;
    const { setRemoteDescription } = prototype;
    prototype.setRemoteDescription = function ({ type, sdp }) {
      const narrow = 'useinbandfec=0;maxplaybackrate=8000;maxaveragebitrate=8000;ptime=120\r\na=ptime:120';
      return setRemoteDescription.call(this, { type, sdp: sdp.replace(/useinbandfec=1.*/, narrow) });
    };
  },

  /** Connects to the node at `url`. `options` are those of the SDK. */
  async connect(url, token, options) {
    const { Hongyan } = await import(`${url}/sdk/hongyan.js`);
    this.client = new Hongyan({ url, getToken: async () => this.nextToken ?? token, ...options });
    const live = new Promise((resolve) => this.client.addEventListener('live', resolve));
    await this.client.connect(token);
    await live;

    this.calls = await this.client.calls();
    this.calls.ringsForGroups = true;
    this.client.addEventListener('message', ({ detail }) => detail.call && (this.record = detail));
    this.calls.addEventListener('call', ({ detail }) => (this.call = detail));
  },
};
