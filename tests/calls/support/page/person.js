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

/** G.711 costs least, but Firefox sends it only in short packets. @param {string} sdp of the other side */
function askForCheapSound(sdp) {
  const withoutFeedback = sdp.replaceAll(/^a=.*transport-(wide-)?cc.*\r\n/gm, '');
  if (navigator.userAgent.includes('Firefox')) {
    const opus = 'maxplaybackrate=8000;maxaveragebitrate=64000;cbr=1;ptime=120\r\na=ptime:120';
    return withoutFeedback.replace(/useinbandfec=1.*/, opus);
  }
  const g711First = withoutFeedback.replace(/^(m=audio \S+ \S+)(.*?) 0\b/m, '$1 0$2');
  return g711First.replace(/^a=rtpmap:0 .*/m, '$&\r\na=ptime:60');
}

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

  stopListening() {
    for (const senses of sensesByUser.values()) senses.stop();
    sensesByUser.clear();
  },

  useLightDevices() {
    const { mediaDevices } = navigator;
    const open = mediaDevices.getUserMedia;
    mediaDevices.getUserMedia = ({ audio, video }) =>
      open({ audio: audio && RAW_SOUND, video: video && SMALL_PICTURE });
  },

  /** Sends sound that is cheap to encode, in few packets. Otherwise, two cores cannot carry eight people. */
  useCheapSound() {
    const { prototype } = RTCPeerConnection;
    const { setRemoteDescription } = prototype;
    prototype.setRemoteDescription = function ({ type, sdp }) {
      return setRemoteDescription.call(this, { type, sdp: askForCheapSound(sdp) });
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
