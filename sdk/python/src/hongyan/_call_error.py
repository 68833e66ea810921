class CallError(Exception):
    """A call has failed.

    Attributes:
        code: The HTTP status, or RongCloud's code after `call`. It is 0 if no node has answered.
            After 0, 500, 503 and 1000, the call may have had an effect.
        kind: The node's `error`, such as `not_found`. `no_answer` if no node has answered, and `old_node` if the node
            is older than the package. `None` if the node has refused a `call`, whose errors have no kind.
        reason: The node's message, or why there is no answer.
    """

    def __init__(self, path: str, code: int, reason: str, kind: str | None = None) -> None:
        # Task queues pickle an exception by its arguments.
        super().__init__(path, code, reason, kind)
        self.code = code
        self.kind = kind
        self.reason = reason

    def __str__(self) -> str:
        return f"{self.args[0]} failed with code {self.code}: {self.reason}"
