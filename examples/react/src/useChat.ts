import { Hongyan, type Message, type State } from 'hongyan';
import { useEffect, useMemo, useState } from 'react';

const PRIVATE = 1;

/** In an application, the back end provides the token. */
export interface Login {
  url: string;
  token: string;
  peer: string;
}

/** The private conversation with `peer`. */
export function useChat({ url, token, peer }: Login) {
  const client = useMemo(() => new Hongyan({ url }), [url]);
  const [messages, setMessages] = useState<Message[]>([]);
  const [state, setState] = useState<State>('idle');
  const [error, setError] = useState('');

  // History and events can overlap, and messages can arrive late.
  function add(...added: Message[]) {
    const wanted = added.filter((m) => m.kind === PRIVATE && m.type === 'RC:TxtMsg');
    setMessages((known) => [...new Map([...known, ...wanted].map((m) => [m.id, m])).values()].sort((a, b) => (a.id < b.id ? -1 : 1)));
  }

  // The session outlasts a new peer and a new token, so that messages that wait for the network are still sent.
  useEffect(() => () => void client.disconnect({ keepUnsent: true }), [client]);

  useEffect(() => {
    const end = new AbortController();
    const { signal } = end;
    client.addEventListener('state', ({ detail }) => setState(detail.state), { signal });
    client.addEventListener('message', ({ detail }) => add(detail), { signal });
    client.addEventListener('sent', ({ detail }) => add(detail), { signal });
    client.addEventListener('recall', ({ detail }) => setMessages((known) => known.filter((m) => m.id !== detail.id)), { signal });
    client.addEventListener('kick', ({ detail }) => setError(detail.message), { signal });
    client
      .connect(token)
      .then(() => client.history(PRIVATE, peer))
      .then((page) => signal.aborted || add(...page.messages.filter((m) => !m.recalled)))
      .catch((cause: Error) => signal.aborted || setError(cause.message));
    return () => {
      end.abort();
      setMessages([]);
    };
  }, [client, token, peer]);

  function send(text: string) {
    client
      .send({ kind: PRIVATE, target: peer, type: 'RC:TxtMsg', content: { content: text } })
      .then(add, (cause: Error) => setError(cause.message));
  }

  return { messages: messages.filter((m) => m.target === peer), state, error, send };
}
