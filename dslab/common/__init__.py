"""What several layers share. Nothing here knows a protocol, a lab or a mark."""
