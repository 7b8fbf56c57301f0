/**
 * The entry of each ready-made server, by its word for `seedbed node --with`. The command loads only the servers that it needs, and reads everything else
 * from their definitions. A test compares this list with them.
 */
export const entriesByWord: Readonly<Record<string, string>> = {
  postgres: 'seedbed/postgres',
  mysql: 'seedbed/mysql',
  redis: 'seedbed/redis',
  mongodb: 'seedbed/mongodb',
  rabbitmq: 'seedbed/amqp',
  kafka: 'seedbed/kafka',
  mail: 'seedbed/mail',
  s3: 'seedbed/s3',
  kubernetes: 'seedbed/kubernetes',
}
