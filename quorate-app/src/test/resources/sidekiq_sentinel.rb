# Runs jobs of Sidekiq on the master that the sentinels in SENTINELS name.
require "sidekiq"
require "timeout"

sentinels = ENV.fetch("SENTINELS").split(",").map do |address|
  host, port = address.split(":")
  {host: host, port: port.to_i}
end
Sidekiq.redis = {url: "redis://mymaster", sentinels: sentinels, role: :master}

class Mark
  include Sidekiq::Worker

  def perform(set, number)
    Sidekiq.redis { |redis| redis.sadd(set, [number]) }
  end
end

# As with Redis, commands fail between the master's end and the failover.
def retrying
  yield
rescue Redis::BaseError
  sleep 0.1
  retry
end

def run_jobs(set)
  Timeout.timeout(120, nil, "waited in vain for the jobs #{set} the failover") do
    50.times { |i| retrying { Mark.perform_async(set, i) } }
    sleep 0.05 until retrying { Sidekiq.redis { |redis| redis.scard(set) } } == 50
  end
end

if $PROGRAM_NAME == __FILE__
  worker = spawn("sidekiq", "-r", File.expand_path(__FILE__), out: :err)
  begin
    run_jobs("before")
    puts "running"
    $stdout.flush
    $stdin.gets
    run_jobs("after")
  ensure
    Process.kill("TERM", worker)
    Process.wait(worker)
  end
  puts "ok"
end
