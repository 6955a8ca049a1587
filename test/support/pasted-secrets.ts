/** Secrets as people paste them. Every part that must stay hidden contains `marker`. */
export const marker = /Zq9|horse|staple/i;

export const pastedSecrets: Readonly<Record<string, string>> = {
  'a PostgreSQL URL': 'postgres://bot:Zq9xTr0ub@127.0.0.1/bots',
  'a Redis URL without a user': 'redis://:horse@127.0.0.1:6379',
  'a URL with only a token': 'https://Zq9xTr0ub@localhost/repo',
  'an SMTP URL whose user has an @': 'smtps://ops@example.org:Zq9x@localhost',
  'a password with @, / and #': 'amqp://bot:Zq9@Zq9/Zq9#Zq9@localhost/vhost',
  'a password with spaces and a comma': 'postgres://bot:correct horse, battery staple@localhost/bots',
  'a password with quotes': `redis://default:Zq9"Zq9'Zq9\\Zq9@localhost`,
  'a password longer than a message shows': `postgres://bot:${'Zq9x'.repeat(30)}@localhost/bots`,
  'a key/value connection string': "host=localhost user=bot password='correct horse' dbname=bots",
  'a password in a query': 'jdbc:postgresql://localhost/bots?user=bot&password=Zq9x&ssl=true',
  'a Slack webhook': 'https://hooks.slack.com/services/T0001/B0002/Zq9xZq9xZq9xZq9xZq9xZq9x',
  'a Discord webhook': 'https://discord.com/api/webhooks/1234567890/Zq9xZq9x-Zq9xZq9x',
  'an ntfy topic': 'https://ntfy.sh/correct-horse',
  'a Telegram token': '123456789:AAZq9xZq9xZq9xZq9xZq9xZq9xZq9xZq9xZ',
  'a private key': `-----BEGIN OPENSSH PRIVATE KEY-----\n${'Zq9x'.repeat(16)}\nZq9x==\n-----END OPENSSH PRIVATE KEY-----\n`,
};

/** Only the bounds of a whole value reveal these. */
export const pastedValues: Readonly<Record<string, string>> = {
  ...pastedSecrets,
  'credentials without a scheme': 'bot:Zq9xTr0ub@localhost:5432',
  'any other webhook': 'https://localhost/in/Zq9xZq9xZq9xZq9xZq9x',
};
