<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Files for messages.
 *
 * @phpstan-import-type UploadedFile from Types
 */
final class Files
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Stores a file. To send it, pass its `id` as the `file` of a message.
     *
     * @return UploadedFile
     * @throws CallError
     */
    public function upload(string $bytes, string|int $from, string $name): array
    {
        return $this->api->upload('files/upload', ['from' => $from, 'name' => $name], $bytes);
    }
}
