import { Hongyan, type Message, type State } from 'hongyan';
import { useEffect, useRef, useState } from 'react';

const PRIVATE = 1;

/** In an application, the back end provides the token. */
export interface Login {
  url: string;
  token: string;
  peer: string;
}

/** The private conversation with `peer`. */
export function useChat({ url, token, peer }: Login) {
  const client = useRef<Hongyan>(null);
  const [messages, setMessages] = useState<Message[]>([]);
  const [state, setState] = useState<State>('idle');
  const [error, setError] = useState('');

  // History and events can overlap, and messages can arrive late.
  function add(...added: Message[]) {
    const wanted = added.filter((m) => m.kind === PRIVATE && m.target === peer && m.type === 'RC:TxtMsg');
    setMessages((known) => [...new Map([...known, ...wanted].map((m) => [m.id, m])).values()].sort((a, b) => (a.id < b.id ? -1 : 1)));
  }

  useEffect(() => {
    const current = (client.current = new Hongyan({ url }));
    const end = new AbortController();
    const { signal } = end;
    current.addEventListener('state', ({ detail }) => setState(detail.state), { signal });
    current.addEventListener('message', ({ detail }) => add(detail), { signal });
    current.addEventListener('sent', ({ detail }) => add(detail), { signal });
    current.addEventListener('recall', ({ detail }) => setMessages((known) => known.filter((m) => m.id !== detail.id)), { signal });
    current.addEventListener('kick', ({ detail }) => setError(detail.message), { signal });
    current
      .connect(token)
      .then(() => current.history(PRIVATE, peer))
      .then((page) => signal.aborted || add(...page.messages.filter((m) => !m.recalled)))
      .catch((cause: Error) => signal.aborted || setError(cause.message));
    return () => {
      end.abort();
      void current.disconnect();
      setMessages([]);
    };
  }, [url, token, peer]);

  function send(text: string) {
    client.current
      ?.send({ kind: PRIVATE, target: peer, type: 'RC:TxtMsg', content: { content: text } })
      .then(add, (cause: Error) => setError(cause.message));
  }

  return { messages, state, error, send };
}
