<?php

// Calls the PHP package for each line of the input. packages.js describes the lines.

declare(strict_types=1);

require __DIR__ . '/../../../sdk/php/autoload.php';

$backend = new Hongyan\Backend(timeout: 120);

while (($line = fgets(STDIN)) !== false) {
    [$method, $positional, $named] = json_decode($line, true, flags: JSON_THROW_ON_ERROR);
    $names = explode('.', $method);
    $function = count($names) === 2 ? [$backend->{$names[0]}, $names[1]] : [$backend, $method];

    try {
        $result = ['answer' => $function(...$positional, ...$named)];
    } catch (Throwable $error) {
        $result = ['error' => $error->getMessage()];
    }
    echo json_encode($result, JSON_THROW_ON_ERROR), "\n";
}
