<?php // The token of $user. It writes only in the conversations to which the site has added the user.

send('text/plain', HONGYAN->token($user['id'], name: $user['name'], scope: ['groups' => true, 'uploads' => true]));
