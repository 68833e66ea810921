<?php

declare(strict_types=1);

namespace Hongyan;

/** The default of an optional argument. Such a field is not sent, whereas `null` removes its value. */
enum Omitted
{
    case Value;
}
