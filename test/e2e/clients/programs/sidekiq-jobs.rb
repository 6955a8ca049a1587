# A Sidekiq worker or producer. See application-run.ts for the environment, the input and the output.
require 'sidekiq'
require 'sidekiq/cli' if ENV['QUEUE']

def report(event, text) = $stdout.syswrite("#{event} #{text.to_s.split.join(' ')[0, 300]}\n")

password = ENV['PASSWORD']
eval(ENV['SETTINGS'])
Redis.silence_deprecations = true
Sidekiq.logger = Sidekiq::Logger.new($stderr, level: :warn)
Sidekiq.error_handlers << ->(error, _context) { report('error', error.message) }

class Job
  include Sidekiq::Worker

  def perform(number)
    sleep 0.01
    report('done', number)
  end
end

if ENV['QUEUE']
  Sidekiq::CLI.instance.parse(['--require', File::NULL, '--queue', ENV['QUEUE'], '--concurrency', '2'])
  Sidekiq::CLI.instance.run(boot_app: false)
else
  $stdin.each_line do |line|
    queue, number = line.split
    Job.set(queue: queue).perform_async(number.to_i)
    report('queued', number)
  rescue StandardError => error
    report('error', "enqueue: #{error.message}")
  end
end
