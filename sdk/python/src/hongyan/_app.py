from dataclasses import dataclass, field


@dataclass
class App:
    """The settings of a `Backend`, and what it has learned from the node."""

    url: str
    key: str
    secret: str = field(repr=False)
    timeout: float
    clock_offset: int = 0
    """How far the node's clock is ahead, in milliseconds."""
    earliest_iat: dict[str, float] = field(default_factory=dict, repr=False)
    """By user id, after a recent revocation. In seconds."""
